/** Both maps and the traffic drawing describe positions and sizes with these types. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}
