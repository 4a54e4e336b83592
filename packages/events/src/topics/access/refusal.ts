/** A keeper throws this if a peer may not write or read a topic. The code tells the peer that no retry would help. */
export class TopicRefusal extends Error {
  readonly code = "MESH_E_NOT_ADMITTED";
}
