//! Marks an incident's episodes on time charts, each as a strip above the plot.

use crate::model::{Chart, Plot};
use evidence::time::Window;
use ledger::rules::episodes::Episode;

/// The fill is opaque, so that an outline of the same colour only widens the shade.
pub(crate) const EPISODE_FILL: &str = "var(--episode)";
/// In pixels. The outline keeps ten minutes visible among two weeks.
pub(crate) const EPISODE_OUTLINE: u8 = 4;

/// The part of an episode that a chart covers.
#[derive(Clone, Copy)]
pub(crate) struct EpisodeShade {
    /// Its place among all episodes of the incident, from 1.
    pub number: usize,
    pub window: Window,
}

impl Chart {
    /// Marks the episodes, which are in time order. Charts without a time axis are unchanged.
    #[must_use]
    pub fn with_episodes(mut self, episodes: Vec<Episode>) -> Self {
        if let Plot::Time(plot) = &mut self.plot {
            plot.episodes = episodes;
        }
        self
    }
}

/// A shade over the whole range would set nothing apart, so it is left out.
pub(crate) fn list_shades(episodes: &[Episode], range: Window) -> Vec<EpisodeShade> {
    let to_shade = |(episode, number): (&Episode, usize)| {
        Some(EpisodeShade { number, window: episode.clip_to(range).filter(|part| *part != range)? })
    };
    episodes.iter().zip(1..).filter_map(to_shade).collect()
}

/// Such as `episodes 3 to 9`. `None` if `range` has none.
pub(crate) fn name_shades(episodes: &[Episode], range: Window) -> Option<String> {
    let named = match list_shades(episodes, range).as_slice() {
        [] => return None,
        [only] => format!("episode {}", only.number),
        [first, second] => format!("episodes {} and {}", first.number, second.number),
        [first, .., last] => format!("episodes {} to {}", first.number, last.number),
    };
    Some(named)
}
