/** Recognises the labels of sinks that mean a different target on each machine. */

const ON_THIS_MACHINE = /(^|[/@])(localhost|127\.[\d.]+|\[?::1\]?)([:/]|$)|^(parquet:)?(file:|\/|[a-z]:\\)/i;

/** Whether a sink's label names a directory or a local server. */
export const isLocalTarget = (label: string): boolean => ON_THIS_MACHINE.test(label);
