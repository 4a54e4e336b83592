/** The types for positions and sizes in the dashboard's topology and traffic views. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}
