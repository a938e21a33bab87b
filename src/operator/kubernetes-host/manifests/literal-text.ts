/**
 * Text for `args`, `command` or `env` of a container, where Kubernetes replaces `$(NAME)` by the
 * value of a variable, which may be a password. The container gets the text as it is here.
 *
 * Not for `spec.env` of a cluster, whose variables work as in any container.
 */
export function literalText(text: string): string {
  // In a replacement, `$$` is one `$`.
  return text.replaceAll("$", "$$$$");
}
