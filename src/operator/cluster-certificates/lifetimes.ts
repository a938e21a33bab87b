import { DAY_MS, type Threshold } from "../../tls/expiry.ts";

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * DAY_MS;

/**
 * New certificates are valid from this long before their creation, because the clocks of two
 * machines may differ.
 */
export const BACKDATED_MS: number = 5 * MINUTE_MS;

export const CA_LIFE_MS: number = 10 * YEAR_MS;
/**
 * A CA is renewed when it has less than this time left. The CRDs allow no longer lifetime for a
 * user's certificate, so that neither its signer nor the `ca.crt` beside it expires earlier.
 */
export const CA_RENEWED_BEFORE_MS: number = 2 * YEAR_MS;

export const LEAF_LIFE_MS: number = 90 * DAY_MS;
/** A leaf certificate is renewed when this fraction of its lifetime is left. */
export const LEAF_RENEWED_AT_PART: number = 1 / 3;
/**
 * A RaftUser's certificate is renewed at this age at the latest. A program that reads its Secret
 * only when it starts then always gets most of a long lifetime, and not just the last third.
 */
export const USER_LEAF_AGE_MAX_MS: number = 60 * DAY_MS;

/**
 * A certificate rotation normally waits for unreachable members. It stops waiting once the current
 * certificate has only one day left, or a twentieth of its lifetime if that is shorter, because
 * letting it expire is then the greater risk.
 */
export const LAST_RESORT: Threshold = { leftMs: DAY_MS, part: 1 / 20 };
/** A rotation whose old CA cannot sign any more stops waiting for its owner at this point. */
export const ROTATION_CONTINUES: Threshold = { leftMs: 3 * DAY_MS, part: 1 / 10 };
