/** Shows in the header who is logged in. The link leads to the page People. */
import { targetOf } from "@meshwork/console/client";
import { useApi } from "../hooks/use-api.js";
import { routeHash } from "../state/route.js";

export function PersonLink({ isCurrent }: { readonly isCurrent: boolean }) {
  const person = useApi(targetOf("GET /api/session")).data?.person;
  const who = person === undefined ? "" : `${person.name}, ${person.role}: `;
  return (
    <a
      className="person-link"
      href={routeHash("people")}
      aria-current={isCurrent ? "page" : undefined}
      aria-label={`${who}people, changes and logging out`}
      title={`${who}people, changes and logging out`}
      data-testid="tab-people"
    >
      <svg viewBox="0 0 14 14" aria-hidden="true">
        <circle cx="7" cy="4.5" r="2.5" />
        <path d="M2 13a5 4.5 0 0 1 10 0" />
      </svg>
      <bdi>{person?.name}</bdi>
    </a>
  );
}
