//! The even share, and what the chart says in words.

use super::LeadershipChart;
use super::levels::Level;
use evidence::display::format_grouped;
use evidence::time::Micros;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LeadershipHeadline {
    /// One sentence.
    pub lead: String,
    /// Further sentences. May be empty.
    pub rest: String,
    /// Whether the lead describes trouble that lasts at the chosen time.
    pub is_alarming: bool,
}

impl LeadershipChart {
    /// The mean of the brokers that report at the chosen time.
    pub fn even_share(&self) -> Option<f64> {
        find_mean(self.brokers.iter().filter_map(|broker| broker.led))
    }

    /// The mean of the brokers whose history has a count for this time.
    pub fn even_share_at(&self, at: Micros) -> Option<f64> {
        find_mean(self.brokers.iter().filter_map(|broker| broker.find_led(at)))
    }

    /// A count at the chosen time as a multiple of the even share, if the samples support a ratio.
    pub fn find_ratio(&self, led: u64) -> Option<f64> {
        self.even_share().filter(|share| *share > 0.0).map(|share| led as f64 / share)
    }

    pub fn headline(&self) -> LeadershipHeadline {
        let busiest = self.brokers.iter().max_by_key(|broker| broker.led);
        let Some((name, led)) = busiest.and_then(|broker| Some((&broker.name, broker.led?))) else {
            let lead = "No broker reports its partitions.".to_owned();
            return LeadershipHeadline { lead, rest: String::new(), is_alarming: true };
        };
        LeadershipHeadline {
            lead: format!("{name} leads the most partitions, {}.", format_grouped(led)),
            rest: String::new(),
            is_alarming: Level::of(Some(led), self.even_share()) == Level::Over,
        }
    }
}

fn find_mean(counts: impl Iterator<Item = u64>) -> Option<f64> {
    let counts: Vec<f64> = counts.map(|count| count as f64).collect();
    (!counts.is_empty()).then(|| counts.iter().sum::<f64>() / counts.len() as f64)
}
