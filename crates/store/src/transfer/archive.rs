//! The backup format: a tar archive of its version, a data folder and the checksums of its files.
//!
//! A stored backup may have no version. Such a backup may also lack definitions and checksums.

use super::TransferError;
use flate2::bufread::MultiGzDecoder;
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, ErrorKind, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Component, Path, PathBuf};
use tar::{Archive, Builder, Entry, Header};

pub(super) const DATABASE: &str = "inquest.db";
pub(super) const BLOBS: &str = "bodies";
const PLAYBOOKS: &str = "playbooks";
const TRAPS: &str = "traps";
/// In the format of `sha256sum`.
const CHECKSUMS: &str = "SHA256SUMS";
/// The first entry, so that a newer format is recognized before its unknown entries.
const FORMAT: &str = "FORMAT";
const FORMAT_NAME: &str = "inquest backup";
const FORMAT_VERSION: u32 = 1;
const MAX_FORMAT_BYTES: u64 = 64;

const TAR_BLOCK_BYTES: usize = 512;
const MAX_PADDING_BYTES: u64 = 1024 * 1024;

/// What a backup holds besides the database.
#[derive(Debug, Default)]
pub struct ArchiveContents {
    /// The number of blobs.
    pub bodies: usize,
    /// Custom playbooks and trap files.
    pub definitions: usize,
}

/// Writes a database file, a folder of blobs and the definitions of the data folder `folder`.
pub(super) fn pack(
    file: &File,
    database: &Path,
    blob_folder: &Path,
    folder: &Path,
) -> io::Result<ArchiveContents> {
    let mut packer = Packer { tar: Builder::new(BufWriter::new(file)), checksums: String::new() };
    let mut contents = ArchiveContents::default();
    let format = format!("{FORMAT_NAME} {FORMAT_VERSION}\n");
    packer.append(Path::new(FORMAT), format.len() as u64, &mut format.as_bytes())?;
    packer.add(database, Path::new(""))?;
    for ledger in list_folder(blob_folder)?.iter().filter(|ledger| ledger.is_dir()) {
        contents.bodies += packer.add_blobs(ledger)?;
    }
    for (kind, path) in list_definitions(folder)? {
        packer.add(&path, Path::new(kind))?;
        contents.definitions += 1;
    }
    let Packer { mut tar, checksums } = packer;
    tar.append_data(&mut build_header(checksums.len() as u64), CHECKSUMS, checksums.as_bytes())?;
    tar.into_inner()?.flush()?;
    Ok(contents)
}

struct Packer<'a> {
    tar: Builder<BufWriter<&'a File>>,
    checksums: String,
}

impl Packer<'_> {
    /// Returns the number of blobs, each of which has two files.
    fn add_blobs(&mut self, ledger: &Path) -> io::Result<usize> {
        let parent = Path::new(BLOBS).join(ledger.file_name().unwrap_or_default());
        let mut count = 0;
        // Other extensions belong to unfinished writes, which no event references yet.
        for path in list_folder(ledger)?.iter().filter(|path| has_extension(path, &["zst", "json"]))
        {
            match self.add(path, &parent) {
                Ok(()) => count += usize::from(has_extension(path, &["zst"])),
                // Deleted since the listing: no event names it, or the caller sees the redaction.
                Err(error) if error.kind() == ErrorKind::NotFound && !path.is_symlink() => {}
                Err(error) => return Err(error),
            }
        }
        Ok(count)
    }

    /// Adds a file to the archive's folder `parent`.
    fn add(&mut self, path: &Path, parent: &Path) -> io::Result<()> {
        let name = parent.join(path.file_name().unwrap_or_default());
        let mut file = File::open(path)?;
        let size = file.metadata()?.len();
        self.append(&name, size, &mut file)
    }

    fn append(&mut self, name: &Path, size: u64, content: &mut dyn Read) -> io::Result<()> {
        let mut reader = HashingReader::new(Read::take(content, size));
        self.tar.append_data(&mut build_header(size), name, &mut reader)?;
        self.checksums += &reader.format_checksum(name);
        Ok(())
    }
}

/// Mode 0600, without an owner or a timestamp.
fn build_header(size: u64) -> Header {
    let mut header = Header::new_gnu();
    header.set_size(size);
    header.set_mode(0o600);
    header
}

/// Unpacks an archive, which may be gzipped, into an empty folder.
pub(super) fn unpack(file: &Path, folder: &Path) -> Result<(), TransferError> {
    let mut file = BufReader::new(File::open(file)?);
    let is_gzip = infer::archive::is_gz(file.fill_buf()?);
    let reader: Box<dyn Read> =
        if is_gzip { Box::new(MultiGzDecoder::new(file)) } else { Box::new(file) };
    let mut archive = Archive::new(reader);
    let mut checksums = String::new();
    for entry in archive.entries()? {
        checksums.extend(unpack_entry(entry.map_err(classify)?, folder)?);
    }
    check_end(archive.into_inner())?;
    if !folder.join(DATABASE).is_file() {
        return Err(invalid(format!("it has no {DATABASE}")));
    }
    match fs::read(folder.join(CHECKSUMS)) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let has_version = folder.join(FORMAT).exists();
            if has_version { Err(invalid(format!("it has no {CHECKSUMS}"))) } else { Ok(()) }
        }
        expected => compare_checksums(&String::from_utf8_lossy(&expected?), &checksums),
    }
}

/// Returns the entry's line in the checksum file, if it has one.
fn unpack_entry(
    entry: Entry<'_, impl Read>,
    folder: &Path,
) -> Result<Option<String>, TransferError> {
    let name: PathBuf =
        entry.path()?.components().filter(|part| *part != Component::CurDir).collect();
    let (kind, path) = (entry.header().entry_type(), folder.join(&name));
    let is_inside = name.components().all(|part| matches!(part, Component::Normal(_)));
    if is_inside && kind.is_dir() {
        return Ok(None);
    }
    if !is_inside || !kind.is_file() || !is_expected(&name) || path.exists() {
        return Err(invalid(format!("it has the unexpected entry {name:?}")));
    }
    fs::create_dir_all(path.parent().unwrap_or(folder))?;
    let mut file = File::options().write(true).create_new(true).mode(0o600).open(&path)?;
    let size = entry.size();
    let mut reader = HashingReader::new(entry);
    if io::copy(&mut reader, &mut file).map_err(classify)? != size {
        return Err(invalid(format!("it is truncated in {name:?}")));
    }
    if name == Path::new(FORMAT) {
        check_format(&path)?;
    }
    Ok((name != Path::new(CHECKSUMS)).then(|| reader.format_checksum(&name)))
}

fn check_format(path: &Path) -> Result<(), TransferError> {
    let mut bytes = Vec::new();
    File::open(path)?.take(MAX_FORMAT_BYTES).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes);
    let version = text.lines().next().and_then(|line| line.strip_prefix(FORMAT_NAME));
    match version.and_then(|version| version.trim().parse::<u32>().ok()) {
        Some(1..=FORMAT_VERSION) => Ok(()),
        Some(0) | None => Err(invalid(format!("its {FORMAT} file names no backup format"))),
        Some(found) => Err(TransferError::NewerFormat { found, supported: FORMAT_VERSION }),
    }
}

fn is_expected(name: &Path) -> bool {
    let parts: Vec<_> = name.iter().map(|part| part.to_str().unwrap_or_default()).collect();
    matches!(
        parts.as_slice(),
        [FORMAT | DATABASE | CHECKSUMS | "lock" | crate::reserve::FILE_NAME]
            | [BLOBS, _, _]
            | [PLAYBOOKS | TRAPS, _]
    )
}

/// An archive ends with two empty blocks. The tar reader consumes one, and also accepts none.
fn check_end(rest: impl Read) -> Result<(), TransferError> {
    let mut padding = Vec::new();
    rest.take(MAX_PADDING_BYTES).read_to_end(&mut padding).map_err(classify)?;
    let is_complete = padding.len() >= TAR_BLOCK_BYTES && padding.iter().all(|byte| *byte == 0);
    if is_complete { Ok(()) } else { Err(invalid("it is truncated or damaged")) }
}

fn compare_checksums(expected: &str, actual: &str) -> Result<(), TransferError> {
    let [expected, actual] = [expected, actual].map(|text| text.lines().collect::<BTreeSet<_>>());
    let Some(line) = expected.symmetric_difference(&actual).next() else { return Ok(()) };
    let name = line.split_once("  ").map_or(CHECKSUMS, |(_, name)| name);
    Err(invalid(format!("{name:?} is missing or does not match its checksum")))
}

/// Separates failures of the disk from those of the decoders, whose messages quote raw bytes.
fn classify(error: io::Error) -> TransferError {
    match error.raw_os_error() {
        Some(_) => error.into(),
        None => invalid("it is truncated, damaged or not a tar archive"),
    }
}

fn invalid(cause: impl Into<String>) -> TransferError {
    TransferError::InvalidArchive(cause.into())
}

struct HashingReader<R> {
    inner: R,
    digest: Sha256,
}

impl<R> HashingReader<R> {
    fn new(inner: R) -> Self {
        Self { inner, digest: Sha256::new() }
    }

    fn format_checksum(self, name: &Path) -> String {
        format!("{}  {}\n", hex::encode(self.digest.finalize()), name.display())
    }
}

impl<R: Read> Read for HashingReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        self.digest.update(buffer.split_at(count).0);
        Ok(count)
    }
}

/// The custom playbooks and trap files of a data folder, each with the name of its subfolder.
pub(super) fn list_definitions(folder: &Path) -> io::Result<Vec<(&'static str, PathBuf)>> {
    let mut definitions = Vec::new();
    for kind in [PLAYBOOKS, TRAPS] {
        let paths = list_folder(&folder.join(kind))?.into_iter();
        definitions
            .extend(paths.filter(|path| has_extension(path, &["toml"])).map(|path| (kind, path)));
    }
    Ok(definitions)
}

/// A missing folder counts as empty.
pub(super) fn list_folder(folder: &Path) -> io::Result<BTreeSet<PathBuf>> {
    match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(BTreeSet::new()),
        entries => entries?.map(|entry| Ok(entry?.path())).collect(),
    }
}

fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension().is_some_and(|own| extensions.iter().any(|extension| own == *extension))
}
