//! Draws episodes as bars on a time axis. A rule that flaps for weeks gets no more bars than any other.

use crate::markup::html::{Html, html};
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::rules::episodes::Episode;

/// A bar takes about 130 bytes, and each poll of the wall carries up to six lanes of them.
const MAX_BARS: usize = 40;

/// `episodes` are oldest first. `name_kind` gives the style of a bar from its last episode.
pub(super) fn draw_bars(
    episodes: &[Episode],
    axis: Window,
    name_kind: &dyn Fn(&Episode) -> &'static str,
) -> Html {
    let is_on_axis = |one: &Episode| one.lasts_until(axis.start) && one.began <= axis.end;
    let shown: Vec<_> = episodes.iter().copied().filter(is_on_axis).collect();
    let place = |at: Micros| {
        let share = (at.0 - axis.start.0) as f64 / (axis.end.0 - axis.start.0) as f64;
        100.0 * share.clamp(0.0, 1.0)
    };
    let draw = |group: &[Episode]| {
        let (first, last) = (group.first()?, group.last()?);
        let period = Episode::new(first.began, last.cleared);
        let [from, to] = [period.began, period.cleared.unwrap_or(axis.end)].map(place);
        let style = format!("--from:{from:.2}%;--to:{to:.2}%");
        let kind = name_kind(last);
        Some(if group.len() == 1 {
            html! { span data-episode=(kind) style=(style) title=(last.describe()) {} }
        } else {
            let title = format!("{}: {}", format_count(group.len(), "episode"), period.describe());
            html! { span data-episode=(kind) data-count=(group.len()) style=(style) title=(title) {} }
        })
    };
    group_episodes(&shown).into_iter().filter_map(draw).collect()
}

/// Joins episodes across their shortest pauses until they fit. The latest one keeps a bar of its own.
fn group_episodes(episodes: &[Episode]) -> Vec<&[Episode]> {
    let (earlier, latest) = episodes.split_at(episodes.len().saturating_sub(1));
    let measure_pause =
        |one: &Episode, next: &Episode| next.began.0 - one.cleared.unwrap_or(next.began).0;
    let pairs = earlier.iter().zip(earlier.iter().skip(1));
    let mut pauses: Vec<_> = pairs.map(|(one, next)| measure_pause(one, next)).collect();
    pauses.sort_unstable();
    // Only the pauses that are longer than this one separate bars.
    let longest_joined = pauses.iter().rev().nth(MAX_BARS - 2).copied();
    let groups = earlier.chunk_by(|one, next| Some(measure_pause(one, next)) <= longest_joined);
    groups.chain(latest.chunks(1)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Episodes of one minute, which begin at the given minutes.
    fn list_episodes(minutes: impl Iterator<Item = i64>) -> Vec<Episode> {
        let at = |minute: i64| Micros::from_secs(60 * minute);
        minutes.map(|minute| Episode::new(at(minute), Some(at(minute + 1)))).collect()
    }

    fn count_per_bar(episodes: &[Episode]) -> Vec<usize> {
        group_episodes(episodes).iter().map(|group| group.len()).collect()
    }

    #[test]
    fn episodes_that_fit_have_a_bar_each() {
        assert!(count_per_bar(&[]).is_empty());
        assert_eq!(count_per_bar(&list_episodes((0..40).map(|flap| 30 * flap))), [1; 40]);
    }

    #[test]
    fn a_long_pause_and_the_latest_episode_stay_visible() {
        let minutes = (0..2_000).map(|flap| 30 * flap + if flap < 500 { 0 } else { 600 });
        assert_eq!(count_per_bar(&list_episodes(minutes)), [500, 1_499, 1]);
    }

    #[test]
    fn uneven_pauses_give_no_more_bars_than_the_limit() {
        let counts = count_per_bar(&list_episodes((1..=2_000).map(|flap| flap * flap)));
        assert_eq!((counts.len(), counts.iter().sum::<usize>()), (MAX_BARS, 2_000));
    }
}
