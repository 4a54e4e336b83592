/** Prints a site for people, in the same way in commands, pages and chats. */

interface Named {
  readonly name: string;
  readonly label?: string | null | undefined;
}

/**
 * Returns the label with the node's name, as in `Paris (shop.hub.c13c29)`, or the name of a site without a label. The
 * name stays visible, because a node can choose its own label, and two sites can have the same label.
 */
export const siteTitle = ({ name, label }: Named): string => (label ? `${label} (${name})` : name);
