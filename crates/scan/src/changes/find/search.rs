//! The times in which a scan looks for discrete changes: finely near the window, and coarsely before.

use crate::changes::fetch::client::Range;
use crate::changes::fetch::request::ScanRequest;
use crate::changes::fetch::samples::divide_up;
use crate::changes::interpret::listing::Listing;

/// A release can do harm hours later.
pub(super) const LOOKBACK_SECS: i64 = 86_400;
/// A day at this step stays within the points of one query.
const FAR_STEP_SECS: i64 = 300;
/// This long before the window, times are as exact as the scrapes.
const NEAR_SECS: i64 = 900;
/// An hour and a half at a usual scrape interval. A longer window gets a coarser step.
const MAX_NEAR_POINTS: i64 = 360;

/// Where and when to look.
pub(in crate::changes) struct Search<'a> {
    pub listing: &'a Listing,
    pub request: &'a ScanRequest,
    pub near: Range,
    /// The hours before `near`, if the source's policy leaves any.
    pub far: Option<Range>,
    pub scrape_secs: i64,
    /// Whether it seeks what began a long fault. It then leaves out symptoms, and jobs that ran before.
    pub is_for_origin: bool,
}

impl<'a> Search<'a> {
    pub fn new(
        listing: &'a Listing,
        request: &'a ScanRequest,
        scrape_secs: i64,
        max_secs: i64,
        max_points: i64,
    ) -> Self {
        let start = request.windows.incident.start.secs();
        let end = request.windows.incident.end.secs();
        let intervals = MAX_NEAR_POINTS.min(max_points - 1).max(1);
        // A query frontend moves a range to multiples of its step, so the boundary between the far
        // and near ranges is such a multiple.
        let earliest = (start - LOOKBACK_SECS).max(end - max_secs);
        let far_step = FAR_STEP_SECS.max(scrape_secs).max(divide_up(start - earliest, intervals));
        let boundary = (start - NEAR_SECS).div_euclid(far_step) * far_step;
        let near_start = boundary.max(end - max_secs);
        let step = scrape_secs.max(divide_up(end - near_start, intervals));
        let near = Range { start: near_start, end: end - (end - near_start) % step, step };
        let far = Range {
            start: divide_up(earliest, far_step) * far_step,
            end: boundary,
            step: far_step,
        };
        let far = (far.start < far.end).then_some(far);
        Self { listing, request, near, far, scrape_secs, is_for_origin: false }
    }

    pub fn ranges(&self) -> impl Iterator<Item = Range> {
        self.far.into_iter().chain([self.near])
    }
}
