/**
 * Builds a fake lxd binary that the probe can measure. It is an ELF64 file with one loaded segment that contains the
 * API extension names, their `{pointer, length}` entries, the slice header that points to the entries, and the SQL
 * strings with the schema versions. The layout is that of a Go binary for linux/amd64. The file contains no executable
 * code unless it forwards to a program.
 */

export interface LxdBinarySpec {
  /**
   * The API extension names in order. There must be more than 50, and the first must be `storage_zfs_remove_snapshots`,
   * as in every LXD.
   */
  readonly names: readonly string[];
  readonly globalSchema: number;
  readonly localSchema: number;
  /**
   * The LXD version. It is embedded in the fake binary as text, so that binaries with the same API extension count
   * differ.
   */
  readonly version: string;
  /** The load address of the binary's single ELF segment. Defaults to 0x400000. */
  readonly loadAddress?: number;
  /** Whether to mark the file as a position-independent executable. */
  readonly pie?: boolean;
  /** The program that the binary runs with its own arguments, on an x86-64 host. Incus's daemon is called by its path. */
  readonly forwardsTo?: string;
}

const ELF_HEADER_BYTES = 64;
const PROGRAM_HEADER_BYTES = 56;
const FIRST_NAME = 'storage_zfs_remove_snapshots';
const EXECUTABLE = 2;
const POSITION_INDEPENDENT = 3;
const AMD64 = 62;
const PT_LOAD = 1;
const PF_R_X = 5;
/**
 * Calls execve with the path that follows the code: `lea rdi, [rip+21]`, `mov rax, [rsp]`, `lea rsi, [rsp+8]`,
 * `lea rdx, [rsi+rax*8+8]`, `mov eax, 59`, `syscall`.
 */
const EXECVE = Buffer.from('488d3d15000000488b0424488d742408488d54c608b83b0000000f05', 'hex');

function align(size: number): number {
  return Math.ceil(size / 16) * 16;
}

/**
 * Builds the schema statements that a real LXD contains: those of the local database, of an old schema version, and of
 * the global database.
 */
function buildSchemaStatements({ localSchema, globalSchema }: LxdBinarySpec): string {
  return [localSchema, 14, globalSchema]
    .map((version) => `INSERT INTO schema (version, updated_at) VALUES (${String(version)}, strftime("%s"))\n`)
    .join('');
}

function writeHeaders(file: DataView, loadAddress: number, pie: boolean): void {
  [0x7f, 0x45, 0x4c, 0x46, 2, 1, 1].forEach((byte, at) => file.setUint8(at, byte));
  file.setUint16(16, pie ? POSITION_INDEPENDENT : EXECUTABLE, true);
  file.setUint16(18, AMD64, true);
  file.setUint32(20, 1, true);
  file.setBigUint64(24, BigInt(loadAddress + ELF_HEADER_BYTES + PROGRAM_HEADER_BYTES), true);
  file.setBigUint64(32, BigInt(ELF_HEADER_BYTES), true);
  file.setUint16(52, ELF_HEADER_BYTES, true);
  file.setUint16(54, PROGRAM_HEADER_BYTES, true);
  file.setUint16(56, 1, true);
  file.setUint32(ELF_HEADER_BYTES, PT_LOAD, true);
  file.setUint32(ELF_HEADER_BYTES + 4, PF_R_X, true);
  file.setBigUint64(ELF_HEADER_BYTES + 16, BigInt(loadAddress), true);
  file.setBigUint64(ELF_HEADER_BYTES + 24, BigInt(loadAddress), true);
  file.setBigUint64(ELF_HEADER_BYTES + 32, BigInt(file.byteLength), true);
  file.setBigUint64(ELF_HEADER_BYTES + 40, BigInt(file.byteLength), true);
  file.setBigUint64(ELF_HEADER_BYTES + 48, 4096n, true);
}

/**
 * Assigns a file offset to each API extension name. Like Go's linker, it sorts the strings by length and packs them
 * without separators.
 */
function assignOffsets(names: readonly string[], from: number): ReadonlyMap<string, number> {
  const offsets = new Map<string, number>();
  let at = from;
  for (const name of [...names].sort((a, b) => a.length - b.length || (a < b ? -1 : 1))) {
    offsets.set(name, at);
    at += name.length;
  }
  return offsets;
}

/** Throws on an API extension list that no real LXD could have, which is a bug in the scenario. */
export function buildLxdBinary(spec: LxdBinarySpec): Uint8Array {
  const { names, loadAddress = 0x400000 } = spec;
  if (names[0] !== FIRST_NAME || names.length <= 50 || new Set(names).size !== names.length) {
    throw new Error('invalid list of API extensions');
  }
  const code = spec.forwardsTo === undefined ? [] : [EXECVE, Buffer.from(`${spec.forwardsTo}\0`)];
  const texts = Buffer.concat([...code, Buffer.from(`lxd ${spec.version}\n${buildSchemaStatements(spec)}`)]);
  const textsAt = ELF_HEADER_BYTES + PROGRAM_HEADER_BYTES;
  const namesAt = textsAt + texts.length;
  const offsets = assignOffsets(names, namesAt);
  const entriesAt = align(namesAt + names.join('').length);
  const sliceAt = align(entriesAt + names.length * 16);
  const bytes = new Uint8Array(sliceAt + 32);
  const file = new DataView(bytes.buffer);
  writeHeaders(file, loadAddress, spec.pie ?? false);
  bytes.set(texts, textsAt);
  names.forEach((name, index) => {
    const at = offsets.get(name) ?? 0;
    bytes.set(new TextEncoder().encode(name), at);
    file.setBigUint64(entriesAt + index * 16, BigInt(loadAddress + at), true);
    file.setBigUint64(entriesAt + index * 16 + 8, BigInt(name.length), true);
  });
  file.setBigUint64(sliceAt, BigInt(loadAddress + entriesAt), true);
  file.setBigUint64(sliceAt + 8, BigInt(names.length), true);
  file.setBigUint64(sliceAt + 16, BigInt(names.length), true);
  return bytes;
}
