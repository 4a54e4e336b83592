/** Renders a string from the console. Parts in backticks are commands and are shown as code. */
import type { ReactNode } from "react";

export function CodeText({ text }: { readonly text: string }) {
  const parts: ReactNode[] = text.split(/`([^`]+)`/);
  for (let at = 1; at < parts.length; at += 2) parts[at] = <code key={at}>{parts[at]}</code>;
  return parts;
}
