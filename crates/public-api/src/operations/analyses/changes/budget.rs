//! Fits the result into its size limit.
//!
//! The summary and the sentences of the leading services come first, and only they can fill the result.
//! The room that they leave is shared: the largest part loses its last entry until the whole fits. The
//! list of leads is the last part to be shortened.
//!
//! For example, of 8 kB, the summary and coverage take 1.5 and the sentences of four services 2. The
//! signals of those services then get about 1.8, single series 1.2, and each other list 0.6.

use super::leads::drop_change;
use super::services::ChangedService;
use super::{EventOrder, WhatChanged};
use crate::paging::{Pager, measure};
use service_types::changes::ServiceState;

/// Beyond the leading services, rows are listed while they take at most this percentage of the result.
const SERVICES_PERCENT: usize = 60;
/// One row's signals and changes get at most the size limit divided by this, which leaves room for
/// other rows.
const ROWS_IN_RESULT: usize = 5;
/// The largest `max_bytes` that a caller may pass.
const MAX_BYTES: usize = 1_000_000;

impl WhatChanged {
    /// `self` has all services and entries, and `pager` the limit and the first service.
    pub(super) fn fit(&mut self, pager: Pager) {
        let whole_bytes = measure(&*self);
        let mut services = std::mem::take(&mut self.services);
        if whole_bytes <= pager.max_bytes {
            self.services = pager.skip(services).map(|(_, row)| row).collect();
            return;
        }
        let needed = whole_bytes.next_multiple_of(1_000).min(MAX_BYTES);
        self.hint = Some(format!(
            "Some entries did not fit. Call again with `service` for the signals of one, or with \
             `max_bytes` {needed} for all of them."
        ));
        let is_only_row = services.len() + self.within_noise.len() == 1;
        let row_bytes =
            if is_only_row { pager.max_bytes } else { pager.max_bytes / ROWS_IN_RESULT };
        for row in services.iter_mut().chain(&mut self.within_noise) {
            while row.measure_details() > row_bytes && row.drop_detail(1) {}
        }
        let limit = Some(self.count_rows(&services, pager));
        (self.services, self.next_cursor) =
            Pager { limit, max_bytes: usize::MAX, ..pager }.page(services);
        while measure(&*self) > pager.max_bytes && self.drop_entry() {}
    }

    /// As many leading services as fit with only their sentences, and others within their share.
    fn count_rows(&self, services: &[ChangedService], pager: Pager) -> usize {
        let is_leading = |row: &&ChangedService| {
            matches!(row.state, ServiceState::StandsOut | ServiceState::Moved)
        };
        let leading = services.iter().take_while(is_leading).cloned().map(|mut row| {
            while row.drop_detail(0) {}
            row
        });
        let Self { summary, second_line, order, coverage, warnings, evidence, scans, hint, .. } =
            self;
        let frame = (summary, second_line, order, coverage, warnings, evidence, scans, hint);
        let (leading, _) = pager.reserve(&frame).page(leading);
        let max_bytes = pager.max_bytes * SERVICES_PERCENT / 100;
        let (usual, _) = Pager { max_bytes, ..pager }.page(services);
        leading.len().max(usual.len())
    }

    /// Returns whether anything but sentences was left to drop.
    fn drop_entry(&mut self) -> bool {
        if self.weaker.pop().is_some() {
            *self.omitted.get_or_insert(0) += 1;
            return true;
        }
        // The signals of services get three times the room of a list, and single series twice.
        let details: usize = self.list_rows().iter().map(|row| row.measure_details()).sum();
        let sizes = [
            measure(&self.changes),
            measure(&self.metrics) / 2,
            measure(&self.patterns),
            measure(&self.fields),
        ];
        let largest = sizes.into_iter().enumerate().max_by_key(|(_, size)| *size);
        let (list, size) = largest.unwrap_or_default();
        if details / 3 > size && (self.drop_detail(1) || self.drop_detail(0)) {
            return true;
        }
        let is_dropped = match list {
            0 => drop_change(&mut self.changes).is_some(),
            1 => self.metrics.pop().is_some(),
            2 => self.patterns.pop().is_some(),
            _ => self.fields.pop().is_some(),
        };
        if is_dropped {
            *self.omitted.get_or_insert(0) += 1;
        }
        is_dropped || self.drop_detail(0) || self.shorten_order()
    }

    /// Drops the facts of its events, or else all of it. Returns whether there was anything to drop.
    fn shorten_order(&mut self) -> bool {
        self.order.as_mut().is_some_and(EventOrder::drop_facts) || self.order.take().is_some()
    }

    /// Takes from the last row that has more than `kept` signals or changes.
    fn drop_detail(&mut self, kept: usize) -> bool {
        self.list_rows().into_iter().rev().any(|row| row.drop_detail(kept))
    }

    fn list_rows(&mut self) -> Vec<&mut ChangedService> {
        self.services.iter_mut().chain(&mut self.within_noise).collect()
    }
}
