/** What a reason means, and what to do about it. The advice is left out if nobody has to act. */
export type Explanation = readonly [meaning: string, advice?: string];

/**
 * A reason whose name says what it means has no explanation if the reader only has to wait, or to
 * do nothing at all. The page just lists its name.
 */
export type ReasonText = Explanation | "nothing" | "wait";

export type ReasonTexts<Reason> = Readonly<Record<Reason & string, ReasonText>>;
