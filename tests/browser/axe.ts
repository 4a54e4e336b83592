/** Checks the current page with axe for WCAG 2 A and AA, including contrast. */
import axe from "axe-core";
import type { Page } from "playwright-core";
import { expect } from "vitest";

interface Violation {
  readonly id: string;
  readonly impact: string;
  readonly help: string;
  readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
}

/** Injects axe through the debugger, because the page's Content-Security-Policy blocks other scripts. */
async function violationsOf(page: Page): Promise<string[]> {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  const run = `axe.run(document, {
    runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "best-practice"],
    resultTypes: ["violations"],
  }).then(({ violations }) => violations)`;
  const violations = (await page.evaluate(run)) as Violation[];
  return violations.map(({ id, impact, help, nodes }) => {
    const { html, failureSummary } = nodes[0]!;
    const where = `${html.slice(0, 200)} ${failureSummary.replace(/\s+/g, " ").slice(0, 300)}`;
    return `${id} (${impact}): ${help}, ${nodes.length} times, first at ${where}`;
  });
}

/**
 * Expects that axe finds no accessibility violations. It polls, because the page turns grey for a moment when a server
 * update is late, and grey text fails the contrast check.
 */
export async function expectAccessible(page: Page, what: string): Promise<void> {
  await expect.poll(() => violationsOf(page), { message: what }).toEqual([]);
}
