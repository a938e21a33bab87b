/**
 * Escapes a text for a container's `args`, `command` or `env`, so that the container gets it
 * unchanged. Kubernetes would otherwise replace `$(NAME)` by the value of a variable, which may be
 * a password.
 *
 * Do not use this for a cluster's `spec.env`, whose variables work as in any container.
 */
export function literalText(text: string): string {
  // This doubles each `$`, since `$$` in a replacement string stands for one `$`.
  return text.replaceAll("$", "$$$$");
}
