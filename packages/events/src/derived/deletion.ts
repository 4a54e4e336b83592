/** A callback passed to `derive` returns this value to delete the result's key, as `table.delete` would. */
export const DELETION: unique symbol = Symbol.for("meshwork.deletion");
