//! Shows what the reader of uploaded `kubectl` output finds in a reply.
//!
//! That reader is in the crate `analysis`, so the caller of [`read_with`](super::read_with) passes
//! it in. Its first sentence becomes the headline. A list becomes its table, and anything else is
//! shown as it came.

use super::document::parse_json;
use super::{Reader, build_empty, notes};
use crate::reading::{Data, Headline, Outcome, Reading, Remark, Table};
use crate::time::Micros;

/// Reads a reply's text, given the time of the call. `None` if the text is not from Kubernetes.
pub type KubernetesReader = fn(&str, Micros) -> Option<KubernetesOutput>;

#[derive(Debug, Default)]
pub struct KubernetesOutput {
    /// The parts of the summary that an upload would get.
    pub summary: Vec<String>,
    pub remarks: Vec<Remark>,
    /// Takes the place of the text.
    pub table: Option<Table>,
    /// Whether the list continues on another page.
    pub has_more: bool,
}

impl Reader {
    pub(super) fn read_kubernetes(self, text: &str) -> Option<Reading> {
        if is_empty_list(text) {
            let mut reading = build_empty();
            notes::add_prose(&mut reading, text.lines());
            return Some(reading);
        }
        let output = (self.kubernetes)(text, self.now)?;
        let mut reading = match output.table {
            Some(table) => {
                let mut reading =
                    Reading::succeeded(Outcome::Value, Headline::default(), Data::Table(table));
                notes::add_prose(&mut reading, text.lines().filter(|line| line.starts_with('#')));
                reading
            }
            None => match parse_json(text, &mut 0) {
                Some(value) => self.list_json(&value),
                None => self.list_document(text),
            },
        };
        let sentence = output.summary.first()?.split(". ").next()?;
        reading.headline = Headline::new(sentence.trim_end_matches('.'), "");
        reading
            .remarks
            .splice(..0, output.summary.into_iter().map(Remark::info).chain(output.remarks));
        if output.has_more {
            notes::add_cut(&mut reading, "the list continues on another page");
        }
        Some(reading)
    }
}

fn is_empty_list(text: &str) -> bool {
    let sentence = text.trim().trim_start_matches("# ").trim_end_matches('.');
    let scope = sentence.strip_prefix("No resources found in ");
    let namespace = scope.and_then(|scope| scope.strip_suffix(" namespace"));
    matches!(sentence, "No events found" | "No resources found")
        || namespace.is_some_and(|name| !name.contains(char::is_whitespace))
}
