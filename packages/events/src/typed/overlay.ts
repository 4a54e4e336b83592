/** Returns a view of `base` in which `members` replace its own members. Other holders of `base` see no change. */
export function overlay<T extends object>(base: T, members: Partial<NoInfer<T>>): T {
  return new Proxy(base, {
    get(_, name) {
      if (Object.hasOwn(members, name)) return Reflect.get(members, name);
      // A method finds its private fields only on the object itself.
      const member: unknown = Reflect.get(base, name);
      return typeof member === "function" ? member.bind(base) : member;
    },
  });
}
