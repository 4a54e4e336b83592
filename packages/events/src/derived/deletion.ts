/** The function of `derive` returns this value to delete the key of its result, as `table.delete` would. */
export const DELETION: unique symbol = Symbol.for("meshwork.deletion");
