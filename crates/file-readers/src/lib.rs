//! Reads uploaded files and pasted text: logs, thread dumps, traces and the output of commands.
//!
//! Code belongs here if it needs only the bytes of a file. It knows no incident and sends no query.
//! Start at [`analyze`], which chooses a reader and returns a [`FileAnalysis`].
//!
//! Each module imports only those above it in this table, and no other crate of the detectors.
//!
//! | Module | Job |
//! |---|---|
//! | [`input`] | Decodes the bytes of a file into lines and times |
//! | [`logs`] | Parses log records, and finds their patterns and the fields that differ |
//! | [`files`] | Recognizes and reads each format of file |

pub mod files;
pub mod input;
pub mod logs;

pub use files::histogram::Histogram;
pub use files::readers::{Reader, UnknownFileKind, analyze, analyze_as};
pub use files::report::{FileAnalysis, Report, Section, SectionContent};
pub use input::{InputReport, Options};
