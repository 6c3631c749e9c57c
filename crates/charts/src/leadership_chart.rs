//! The one chart of partition leadership. Lanes show when, bars show how much, and only the
//! exception has colour.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `share`, `levels` | The even share, and each broker's distance from it |
//! | `episodes`, `headline` | What the chart says in words |
//! | `segments`, `rows`, `scene` | What a layout shows, and which brokers it folds |
//! | `frame`, `paint`, `option` | The series of one width, which the engine has ECharts draw |
//! | `text`, `labels`, `table`, `plan` | The text around that drawing, and the finished markup |
//! | `axis_lanes` | The same lanes as rows of the [time axis](views::time_axis) |

mod axis_lanes;
mod episodes;
mod frame;
mod headline;
mod labels;
mod levels;
mod option;
mod paint;
mod plan;
mod rows;
mod scene;
mod segments;
mod share;
mod table;
#[cfg(test)]
mod tests;
mod text;

pub use axis_lanes::AxisLanes;
pub use headline::LeadershipHeadline;
pub(crate) use plan::stretch_drawing;
pub use plan::{LeadershipPlan, SizedOption};

use crate::Marker;
use crate::inline::Status;
use evidence::time::{Micros, Window};
use kafka::Circumstances;
use safe_html::Html;

/// How many partitions each broker leads at a chosen time, and how many it led before and after.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LeadershipChart {
    /// In the order of their names.
    pub brokers: Vec<LeadershipBroker>,
    /// Which partitions are counted, as the words after "the partitions of". `None` for the whole
    /// cluster.
    pub population: Option<String>,
    /// The time that the lanes may cover. `None` for a single snapshot, which has bars alone.
    pub window: Option<Window>,
    /// Whether a figure has lanes alone, over all of `window`, to line up with the charts next to it.
    pub fills_window: bool,
    /// Whether a figure has its author's sentence in place of the headline.
    pub omits_headline: bool,
    /// The time of the bars.
    pub at: Micros,
    /// Whether the chosen time is the present.
    pub is_live: bool,
    /// Those of the counts at the chosen time.
    pub circumstances: Circumstances,
    pub markers: Vec<Marker>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LeadershipBroker {
    pub name: String,
    /// Whether an author left it out of a figure. It still counts towards the even share.
    pub is_hidden: bool,
    /// In time order. The broker did not report between spans that do not touch.
    pub spans: Vec<LedSpan>,
    /// The periods in which it was blocked, in time order.
    pub blocked: Vec<Window>,
    /// The periods in which it delayed clients that exceeded a quota, in time order.
    pub throttled: Vec<Window>,
    /// Its count at the chosen time. `None` if it did not report, even if it must have led nothing.
    pub led: Option<u64>,
    /// Whether its scrape failed, so that `led` is its last count, which the total confirms.
    pub has_missed_scrape: bool,
    /// Whether its follower fetches are slower than its baseline at the chosen time.
    pub is_slow: bool,
    /// Whether it is blocked at the chosen time.
    pub is_blocked: bool,
    /// Anything else that is unusual at the chosen time, such as an offline log directory.
    pub state: Option<Status>,
}

/// A period in which a broker reported the same count. It excludes its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LedSpan {
    pub start: Micros,
    pub end: Micros,
    pub led: u64,
}

/// Where a chart is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeadershipLayout {
    /// Lanes and bars, with markers and the chosen time.
    Page,
    /// Bars while the skew lasts, and lanes afterwards.
    Card,
    /// Lanes and bars for a document.
    Figure,
}

/// A chart as markup, in which all user text is escaped. It does not include the headline.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DrawnLeadership {
    /// The drawing in a few widths, its key and its table of values.
    pub html: Html,
    /// One drawing that includes its key. Only [`LeadershipLayout::Figure`] has it.
    pub svg: Html,
}

impl LeadershipChart {
    /// What follows the word "partitions", such as ` of the topic orders`. Empty for the whole cluster.
    pub(crate) fn qualify_partitions(&self) -> String {
        self.population.as_ref().map(|population| format!(" of {population}")).unwrap_or_default()
    }
}

impl LeadershipBroker {
    /// The count that its history has for a time.
    pub(crate) fn find_led(&self, at: Micros) -> Option<u64> {
        let span = self.spans.get(self.spans.partition_point(|span| span.end <= at))?;
        (span.start <= at).then_some(span.led)
    }
}
