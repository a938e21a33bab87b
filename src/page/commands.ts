/** A part of a message: either plain text, or a command that can be pasted into a shell. */
export interface MessagePart {
  readonly text: string;
  readonly isCommand: boolean;
}

/**
 * Matches a kubectl or raftctl command within a sentence. The command ends before punctuation, or
 * before a word that continues the sentence. Messages put a space before the full stop if it must
 * not stick to the command's last word.
 */
const COMMAND =
  /\b(?:kubectl|raftctl|node \S*raftctl\.js)(?: (?!(?:and|does|lists|once|or|shows|starts|stops|what)\b|\.(?: |$))[^\s;,)]+)+/g;

/** Splits a message of the operator or of raftctl into plain text and shell commands. */
export function messageParts(message: string): readonly MessagePart[] {
  const parts: MessagePart[] = [];
  let end = 0;
  for (const { 0: command, index } of message.matchAll(COMMAND)) {
    parts.push({ text: message.slice(end, index), isCommand: false });
    parts.push({ text: command, isCommand: true });
    end = index + command.length;
  }
  parts.push({ text: message.slice(end), isCommand: false });
  return parts.filter(({ text }) => text !== "");
}
