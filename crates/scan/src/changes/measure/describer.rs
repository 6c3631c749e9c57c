//! What the queries, figures and sentences of a scan's signals are made from.

use super::figures::Answers;
use crate::changes::fetch::samples::Grid;
use crate::changes::interpret::listing::Listing;
use crate::changes::interpret::track::{Key, Track};

#[derive(Clone, Copy)]
pub(in crate::changes) struct Describer<'a> {
    pub listing: &'a Listing,
    pub grid: Grid,
    /// The label filter of the scan.
    pub matchers: &'a str,
    pub tracks: &'a [Track<'a>],
    /// A figure whose query is not among them is estimated from the samples.
    pub answers: &'a Answers,
}

impl Describer<'_> {
    /// The keys of the tracks that measure the same in the same service, including this one.
    pub(crate) fn list_siblings<'b>(
        &'b self,
        key: &'b Key<'b>,
    ) -> impl Iterator<Item = &'b Key<'b>> {
        self.tracks.iter().map(|track| &track.key).filter(move |other| other.is_sibling_of(key))
    }
}
