/** docs/reference/client-rules.md explains each code. */
type Code = `MESH_E_${"SCHEMA" | "BAD_ARGUMENT" | "BODY_TOO_LARGE" | "DEVICE_FULL" | "DEVICE_STORE" | "CLOSED"}`;

export const failure = (code: Code, message: string, cause?: unknown): Error =>
  Object.assign(new Error(message, { cause }), { code });

export const codeOf = (error: unknown): unknown => (error as { code?: unknown } | null)?.code;

export const messageOf = (error: unknown): string => (error as Error | null)?.message || String(error);

/** Explains why a store has not taken an event. */
export function storeFailure(error: unknown): Error {
  const isFull = /QuotaExceeded|ENOSPC|EDQUOT|EFBIG|DEVICE_FULL/.test(`${error} ${codeOf(error)}`);
  return isFull
    ? failure("MESH_E_DEVICE_FULL", `the event is not stored, because this device is full: ${messageOf(error)}`, error)
    : failure("MESH_E_DEVICE_STORE", `this device cannot store the event: ${messageOf(error)}`, error);
}
