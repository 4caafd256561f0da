/** SVG paths for the mark shapes, centered on the origin. `marks.ts` assigns the shapes to entry kinds. */

type DrawPath = (path: string, className: string, width?: number) => string;

/** The filled diamond behind a sign. */
const BADGE = 'M0 -7.5L7.5 0L0 7.5L-7.5 0Z';

const SHAPES = {
  flag: (draw, height) => draw(`M0 ${height / 2}V-7`, 'lt-s-ink') + draw('M0 -7L9 -4L0 -1Z', 'lt-ink'),
  up: (draw) => draw('M-5.5 4.5L0 -5L5.5 4.5Z', 'lt-bad'),
  down: (draw) => draw('M-4.5 -3.5L0 4.5L4.5 -3.5Z', 'lt-s-good'),
  check: (draw) => draw(BADGE, 'lt-good') + draw('M-3 0L-0.8 2.4L3 -2.2', 'lt-s-page', 1.8),
  cross: (draw) => draw(BADGE, 'lt-bad') + draw('M-2.4 -2.4L2.4 2.4M2.4 -2.4L-2.4 2.4', 'lt-s-page', 1.8),
  pause: (draw) => draw(BADGE, 'lt-ink') + draw('M-1.6 -3V3M1.6 -3V3', 'lt-s-page', 1.8),
  bubble: (draw) => draw('M-5.5 -5.5H5.5V3.5H0L-3 6.5V3.5H-5.5Z', 'lt-person'),
  gap: (draw) => draw('M-3 -5H-6V5H-3M3 -5H6V5H3', 'lt-s-faint'),
  arrow: (draw) => draw('M-6 -5H1L7 0L1 5H-6L-3 0Z', 'lt-ink'),
  tick: (draw) => draw('M0 -4V4', 'lt-s-faint', 1),
} satisfies Record<string, (draw: DrawPath, height: number) => string>;

export type Shape = keyof typeof SHAPES;

export interface MarkPosition {
  readonly x: number;
  /** The vertical center of the row. */
  readonly y: number;
  readonly height: number;
  /** True in a member's swimlane, where marks are moved to the top edge so that they do not hide the state label. */
  readonly isLane?: boolean;
}

/** Draws a shape centered at the given position. */
export function renderShape(shape: Shape, { x, y: middle, height, isLane = false }: MarkPosition): string {
  const y = isLane ? middle - height / 2 + 2 : middle;
  const draw: DrawPath = (path, className, width = 1.6) =>
    `<path transform="translate(${x} ${y})" d="${path}" class="${className}" stroke-width="${width}"/>`;
  return SHAPES[shape](draw, height);
}
