//! Follows metrics through an incident.
//!
//! | Module | Answers |
//! |---|---|
//! | [`recovery`] | Does the metric fail now, and did an action help? |
//! | [`episodes`] | When did an alert rule hold, in the incident and before it? |
//! | [`episode_comparison`] | Which series moved during those episodes? |
//! | [`result_comparison`] | How do two results of one query differ? |

pub mod episode_comparison;
pub mod episodes;
pub mod recovery;
pub mod result_comparison;
