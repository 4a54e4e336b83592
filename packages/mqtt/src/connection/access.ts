/** What a client may do. A program of the hub's machine that has no user may do everything. */
export interface Access {
  /** The user name. It is empty for programs without one. */
  readonly user: string;
  /**
   * Returns an object whose identity changes with the user's rights, or undefined if the user was removed or has
   * expired.
   */
  readonly rights: () => object | undefined;
  readonly mayPublish: (topic: string) => boolean;
  readonly maySubscribe: (filter: string) => boolean;
}
