//! What the Thread dumps page needs from a reader.

use evidence::reading::Table;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::thread_dumps::{DumpCard, DumpDetails};
use std::any::Any;

/// The most stacks and pools in [`DumpDetails`].
pub(crate) const MAX_ROWS: usize = 300;

/// The stacks of a process at one moment.
pub trait Dump {
    fn taken_at(&self) -> Option<Micros>;

    /// Dumps that are further apart belong to different series.
    fn max_gap_secs(&self) -> i64;

    /// All that the dump reveals about which process it is from.
    fn identify_process(&self) -> (Option<u32>, Option<&str>);

    fn name_process(&self) -> Option<String> {
        None
    }

    /// The page opens the greatest of a series.
    fn severity(&self) -> (usize, usize);

    /// The caller adds the key and the title.
    fn build_card(&self, evidence: EvidenceId) -> DumpCard;

    /// The caller adds the key and the prediction.
    fn build_details(&self, evidence: EvidenceId) -> DumpDetails;

    /// Splits the frames that `text` names into those that the dump has, and the rest.
    fn match_frames(&self, _text: &str) -> (Vec<String>, Vec<String>) {
        (Vec::new(), Vec::new())
    }

    /// Compares dumps of this one's reader and process, which are in time order.
    fn compare(&self, series: &[&dyn Dump]) -> Changes;

    /// The reader's own type, for [`Self::compare`].
    fn as_any(&self) -> &dyn Any;
}

/// See [`service_types::thread_dumps::DumpComparison`].
#[derive(Debug)]
pub struct Changes {
    pub pools: Table,
    pub unchanged: Table,
    pub finding: String,
    /// Continues the caption.
    pub remark: Option<&'static str>,
}

pub(crate) fn downcast<'a, T: Any>(series: &[&'a dyn Dump]) -> Vec<&'a T> {
    series.iter().copied().filter_map(|dump| dump.as_any().downcast_ref()).collect()
}
