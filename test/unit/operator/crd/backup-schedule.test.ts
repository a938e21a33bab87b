import { expect, it } from "vitest";
import { nextTime } from "../../../../src/operator/crd/backup-schedule.ts";
import { parseManifest } from "../../../../src/operator/crd/spec.ts";

const REST = { destination: { volume: { claimName: "backups" } }, keep: 7, suspend: false };

/**
 * A schedule, its time zone, and three times in UTC: a start, and the next two times that
 * robfig/cron v3.0.1 computes from it. Kubernetes uses that library for CronJobs.
 */
const AS_IN_A_CRON_JOB = [
  ["0 0/6 * * *", "UTC", "2027-01-01T01:00 2027-01-01T06:00 2027-01-01T12:00"],
  ["5/20 * * * *", "UTC", "2027-01-01T01:00 2027-01-01T01:05 2027-01-01T01:25"],
  ["0 3 ? * ?", "UTC", "2027-01-01T01:00 2027-01-01T03:00 2027-01-02T03:00"],
  ["? 4 * * *", "UTC", "2027-01-01T01:00 2027-01-01T04:00 2027-01-01T04:01"],
  ["0 1-23/8 * * *", "UTC", "2027-01-01T01:00 2027-01-01T09:00 2027-01-01T17:00"],
  ["0 0 1 feb,Oct *", "UTC", "2027-01-01T01:00 2027-02-01T00:00 2027-10-01T00:00"],
  ["0 0 * * MON-wed", "UTC", "2027-01-01T01:00 2027-01-04T00:00 2027-01-05T00:00"],
  ["0 0 * * tue/2", "UTC", "2027-01-01T01:00 2027-01-02T00:00 2027-01-05T00:00"],
  ["0 0 13 * 5", "UTC", "2027-01-01T01:00 2027-01-08T00:00 2027-01-13T00:00"],
  ["0 0 */10 * 1", "UTC", "2027-01-01T01:00 2027-01-04T00:00 2027-01-11T00:00"],
  ["0 0 */1 * 1", "UTC", "2027-01-01T01:00 2027-01-04T00:00 2027-01-11T00:00"],
  ["0 0 1-31 * 1", "UTC", "2027-01-01T01:00 2027-01-02T00:00 2027-01-03T00:00"],
  ["0 0 15 * */3", "UTC", "2027-01-01T01:00 2027-01-02T00:00 2027-01-03T00:00"],
  ["0 0 *,15 * 1", "UTC", "2027-01-01T01:00 2027-01-04T00:00 2027-01-11T00:00"],
  ["*/100 2 * * *", "UTC", "2027-01-01T01:00 2027-01-01T02:00 2027-01-02T02:00"],
  ["0 */48 * * *", "UTC", "2027-01-01T01:00 2027-01-02T00:00 2027-01-03T00:00"],
  ["0 0 1 * */1", "UTC", "2027-01-01T01:00 2027-02-01T00:00 2027-03-01T00:00"],
  ["0 0 * * mon/2", "UTC", "2027-01-01T01:00 2027-01-04T00:00 2027-01-06T00:00"],
  ["30 2 ? * MON-FRI", "UTC", "2027-01-01T01:00 2027-01-01T02:30 2027-01-04T02:30"],
  ["0 0 13 * FRI", "UTC", "2027-01-01T01:00 2027-01-08T00:00 2027-01-13T00:00"],
  ["0 1-3,2 * * *", "UTC", "2027-01-01T01:00 2027-01-01T02:00 2027-01-01T03:00"],
  [" 0  3\t* * * ", "UTC", "2027-01-01T01:00 2027-01-01T03:00 2027-01-02T03:00"],
  ["+1,02, 3 * * *", "UTC", "2027-01-01T01:00 2027-01-01T03:01 2027-01-01T03:02"],
  ["0 0 29 2 *", "UTC", "2027-01-01T01:00 2028-02-29T00:00 2032-02-29T00:00"],
  ["@hourly", "UTC", "2027-01-01T01:00 2027-01-01T02:00 2027-01-01T03:00"],
  ["@daily", "UTC", "2027-01-01T01:00 2027-01-02T00:00 2027-01-03T00:00"],
  ["@midnight", "UTC", "2027-01-01T01:00 2027-01-02T00:00 2027-01-03T00:00"],
  ["@weekly", "UTC", "2027-01-01T01:00 2027-01-03T00:00 2027-01-10T00:00"],
  ["@monthly", "UTC", "2027-01-01T01:00 2027-02-01T00:00 2027-03-01T00:00"],
  ["@yearly", "UTC", "2027-01-01T01:00 2028-01-01T00:00 2029-01-01T00:00"],
  ["@annually", "UTC", "2027-01-01T01:00 2028-01-01T00:00 2029-01-01T00:00"],
  ["@every 1h30m", "UTC", "2027-01-01T01:00 2027-01-01T02:30 2027-01-01T04:00"],
  ["@every 4.35h", "UTC", "2027-01-01T01:00 2027-01-01T05:21 2027-01-01T09:42"],
  ["@every 1500ms", "UTC", "2027-01-01T01:00 2027-01-01T01:00:01 2027-01-01T01:00:02"],
  ["@every -5m", "UTC", "2027-01-01T01:00 2027-01-01T01:00:01 2027-01-01T01:00:02"],
  ["0 * * * *", "America/New_York", "2025-11-02T04:30 2025-11-02T05:00 2025-11-02T06:00"],
  ["@daily", "America/New_York", "2025-03-08T00:00 2025-03-08T05:00 2025-03-09T05:00"],
  ["0 0/6 * * *", "Asia/Kathmandu", "2027-01-01T01:00 2027-01-01T06:15 2027-01-01T12:15"],
  ["@every 24h", "Europe/Berlin", "2025-03-29T00:00 2025-03-30T00:00 2025-03-31T00:00"],
] as const;

/** A CronJob refuses these, but released versions accept them. */
const EXTENSIONS = [
  ["0 3 * * 7", "UTC", "2027-01-01T01:00 2027-01-03T03:00 2027-01-10T03:00"],
  ["0 3 * * SAT-SUN", "UTC", "2027-01-01T01:00 2027-01-02T03:00 2027-01-03T03:00"],
  ["0 3 L * *", "UTC", "2027-01-01T01:00 2027-01-31T03:00 2027-02-28T03:00"],
  ["0 3 * * MON#1", "Europe/Berlin", "2027-01-01T01:00 2027-01-04T02:00 2027-02-01T02:00"],
] as const;

function isAdmitted(schedule: string): boolean {
  const backup = { ...REST, schedule, trialRestore: schedule };
  const head = { apiVersion: "raft.crabmq.io/v1alpha1", kind: "RaftCluster" };
  return (
    parseManifest({ ...head, metadata: { name: "demo" }, spec: { backup } }).kind === "manifest"
  );
}

it.each([...AS_IN_A_CRON_JOB, ...EXTENSIONS])(
  "follows %j in %s: %s",
  (schedule, timeZone, text) => {
    const times = text.split(" ").map((time) => Date.parse(`${time}Z`));

    const found = times.slice(0, -1).map((ms) => nextTime({ ...REST, schedule, timeZone }, ms));

    expect(found).toEqual(times.slice(1).map((ms) => ({ ms })));
    expect(isAdmitted(schedule)).toBe(true);
  },
);

/** A CronJob would skip these backups, or make them twice. */
it.each([
  ["30 2 * * *", "Europe/Berlin", "2025-03-29T01:30 2025-03-30T01:00 2025-03-31T00:30"],
  ["30 2 * * *", "Europe/Berlin", "2025-10-25T00:30 2025-10-26T00:30 2025-10-27T01:30"],
  ["30 2,14 * * *", "Europe/Berlin", "2025-03-29T13:30 2025-03-30T01:00 2025-03-30T12:30"],
  ["30 2,14 * * *", "Europe/Berlin", "2025-10-25T12:30 2025-10-26T00:30 2025-10-26T13:30"],
  ["@daily", "America/Santiago", "2025-09-06T04:00 2025-09-07T04:00 2025-09-08T03:00"],
])("runs %j once when the clocks change in %s: %s", (schedule, timeZone, text) => {
  const times = text.split(" ").map((time) => Date.parse(`${time}Z`));
  const [first = 0, , last = 0] = times;

  // The operator may ask at any moment, for example after a restart in the repeated hour.
  for (let ms = first; ms < last; ms += 10 * 60_000) {
    const due = times.find((time) => time > ms);
    expect(nextTime({ ...REST, schedule, timeZone }, ms)).toEqual({ ms: due });
  }
});

it.each(["@daily", "@every 1h"])("names an unknown time zone for %j", (schedule) => {
  expect(nextTime({ ...REST, schedule, timeZone: "Mars/Base" }, 0)).toEqual({
    problem: expect.stringContaining("Invalid time zone specified: Mars/Base"),
  });
});

it.each([
  ["0 24 * * *", "for hour: 24; the fields are the minute (0-59), hour (0-23)"],
  ["0 3:00 * * *", "a schedule has no colon"],
  ["*/0 * * * *", "illegal stepping: 0"],
  ["0 0 * * noday", "(noday) contains illegal characters"],
  ["@every 1d", "@every needs a duration with the units h, m or s"],
  ["0 0 30 2 *", "matches no future time"],
])("explains why %j makes no backup", (schedule, why) => {
  expect(nextTime({ ...REST, schedule }, 0)).toEqual({ problem: expect.stringContaining(why) });
});

it.each(["@reboot", "0 3 * *", "0 0 3 * * *", "TZ=UTC 0 3 * * *"])("refuses %j", (schedule) => {
  expect(isAdmitted(schedule)).toBe(false);
});
