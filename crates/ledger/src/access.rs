//! Who may do what in an incident. [`authorization`] has the table of permissions. The other modules
//! say which roles and streams people and their agents get.

pub mod absence;
pub mod agents;
pub mod authorization;
pub mod invitations;
pub mod solo;
pub mod stream_requests;
pub mod team;
