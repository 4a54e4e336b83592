export const $ = (id) => document.getElementById(id);

/** Creates an element. Strings among the children become text, never HTML. */
export function element(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}
