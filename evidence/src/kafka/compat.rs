//! Released items that Inquest itself no longer uses.

pub use super::ranking::rank;
use super::{Coverage, Distribution, Leadership, ReplicaHealth, Totals};
use crate::reading::Table;

/// These ignore coverage; use [`Distribution::totals`] instead.
#[doc(hidden)]
impl Leadership {
    pub fn led(&self) -> u64 {
        self.assume_complete().totals().map_or(0, Totals::led)
    }

    pub fn balanced(&self) -> Option<f64> {
        self.assume_complete().totals().map(Totals::even_share)
    }

    pub fn ratio(&self, led: u64) -> Option<String> {
        Some(format!("{:.2}", self.assume_complete().totals()?.ratio(led)?))
    }

    pub fn heaviest_group(&self) -> Option<(String, u64, String)> {
        self.assume_complete().totals()?.heaviest_group()
    }

    pub fn groups(&self) -> Option<Table> {
        self.assume_complete().totals()?.group_table()
    }

    pub fn table(&self) -> Table {
        Distribution::from_counts(self.clone()).table()
    }

    pub fn sentence(&self) -> String {
        Distribution::from_counts(self.clone()).describe()
    }

    fn assume_complete(&self) -> Distribution {
        Distribution::new(self.clone(), Coverage::default(), ReplicaHealth::default())
    }
}

/// Selects the request metrics without a time range. Superseded by [`super::RequestSelection`].
pub fn request_metrics_query(names: &[String], requests: &[&str], series: &str) -> Option<String> {
    let selection = super::RequestSelection::new(names, requests, series)?;
    Some(format!("{{__name__=~\"{}\",{}}}", selection.names.join("|"), selection.matchers))
}
