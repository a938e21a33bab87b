/** Formats a number as an integer with thousands separators. */
export function countText(value: number): string {
  return Math.round(value).toLocaleString("en");
}

/** Returns a text such as "No key", "1 key" or "100 or more keys". */
export function amountText(count: number, noun: string, hasMore: boolean): string {
  if (count === 0) {
    return `No ${noun}`;
  }
  return `${countText(count)}${hasMore ? " or more" : ""} ${noun}${count === 1 ? "" : "s"}`;
}

/** Formats a time as HH:MM:SS in UTC, the time zone of the logs and of `raftctl status --watch`. */
export function timeText(unixMs: number): string {
  return new Date(unixMs).toISOString().slice(11, 19);
}

/** Formats a time in UTC: as HH:MM:SS if it is today, and otherwise as MM-DD HH:MM. */
export function momentText(unixMs: number, nowMs: number): string {
  const moment = new Date(unixMs).toISOString();
  const isToday = moment.slice(0, 10) === new Date(nowMs).toISOString().slice(0, 10);
  return isToday ? moment.slice(11, 19) : `${moment.slice(5, 10)} ${moment.slice(11, 16)}`;
}
