//! Released items that Inquest itself no longer uses. They ignore coverage; use [`Distribution::totals`] instead.

pub use super::ranking::rank;
use super::{Coverage, Distribution, Leadership, ReplicaHealth, Totals};
use crate::reading::Table;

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
