/** With a separator between thousands. */
export function countText(value: number): string {
  return Math.round(value).toLocaleString("en");
}

/** In UTC, as logs and `raftctl status --watch` have it. */
export function timeText(unixMs: number): string {
  return new Date(unixMs).toISOString().slice(11, 19);
}

/** With the date, unless it is today. */
export function momentText(unixMs: number, nowMs: number): string {
  const moment = new Date(unixMs).toISOString();
  const isToday = moment.slice(0, 10) === new Date(nowMs).toISOString().slice(0, 10);
  return isToday ? moment.slice(11, 19) : `${moment.slice(5, 10)} ${moment.slice(11, 16)}`;
}
