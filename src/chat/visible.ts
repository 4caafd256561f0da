/**
 * Re-exports the control character escaping for renderers. It is defined in the domain layer because exports also use
 * it.
 */
export { toVisibleLine, toVisibleLines } from '../domain/common/escape-text.ts';
