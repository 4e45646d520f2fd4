import {JobType} from 'quorumlog';

export interface Signup {
    account: string;
    plan: 'trial' | 'paid';
}

export interface Invoice {
    account: string;
    cents: number;
}

const byAccount = ({account}: {account: string}) => ({account});

export const WELCOME = new JobType<Signup>('welcome', {fields: byAccount});
export const INVOICE = new JobType<Invoice>('invoice', {fields: byAccount});
export const REMINDER = new JobType<{account: string}>('reminder', {fields: byAccount});
export const EXPORT = new JobType<{account: string}>('export');
